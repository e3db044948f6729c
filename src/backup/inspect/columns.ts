// Aligns columns to their content, and never cuts the last one.

/** Formats rows as aligned lines. The first `right` columns contain numbers and are right-aligned. */
export function alignColumns(rows: readonly (readonly string[])[], right: number): string[] {
  const widths: number[] = []
  for (const row of rows) for (const [at, cell] of row.entries()) widths[at] = Math.max(widths[at] ?? 0, cell.length)
  return rows.map(row =>
    row
      .map((cell, at) => {
        if (at < right) return cell.padStart(widths[at] ?? 0)
        return at === row.length - 1 ? cell : cell.padEnd(widths[at] ?? 0)
      })
      .join('  '),
  )
}
