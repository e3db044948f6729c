// The parts that the generated pages are made of.

export const code = (text: string): string => `\`${text}\``

export const formatTable = (header: readonly string[], rows: readonly (readonly string[])[]): string =>
  [header, header.map(() => '---'), ...rows]
    .map(cells => `| ${cells.map(cell => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n')

export const formatPage = (title: string, ...blocks: readonly string[]): string =>
  `${[`# ${title}`, '<!-- Generated from the code: npm run manual:reference -->', ...blocks].join('\n\n')}\n`
