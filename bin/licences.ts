// The licences of the packages that a bundle contains, as their authors ask for.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { BundledPackage } from './bundled-packages.ts'

export function licencesOf(packages: readonly BundledPackage[]): string {
  return [...Map.groupBy(packages, textOf)]
    .map(([text, from]) => `${from.map(nameOf).join('\n')}\n\n${text}\n`)
    .join(`\n${'-'.repeat(80)}\n\n`)
}

const nameOf = ({ name, version }: BundledPackage): string => `${name} ${version}`

function textOf(bundled: BundledPackage): string {
  const texts = readdirSync(bundled.folder)
    .filter(file => /^(licen[cs]e|notice|copying)/i.test(file))
    .map(file => readFileSync(join(bundled.folder, file), 'utf8').trim())
  if (texts.length > 0) return texts.join('\n\n')
  if (bundled.license === undefined) throw new Error(`${nameOf(bundled)} does not name its licence`)
  return `Licence: ${bundled.license}`
}
