// Finds and parses the files of exceptions to the lint rules. Each exception needs a reason.

import { existsSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { z } from 'zod'
import { usageError } from '../../../base/errors.ts'
import { resolvesOutsideFolder } from '../../../base/files/resolves-outside.ts'
import { isWithinGroup } from '../../../clients/marathon/ids.ts'
import { parseYamlWithLocations } from '../../../formats/located-text.ts'
import { findYamlTooLargeProblem, lintExceptionsFileName, readDefinitionText } from '../files.ts'
import { validationAndRiskLintRules } from './rules/index.ts'

const exceptionsSchema = z.strictObject({
  exceptions: z.array(
    z.strictObject({
      rule: z.enum(validationAndRiskLintRules.map(({ id }) => id)),
      /** The id of an app, or of a group to cover everything in it. */
      app: z.string().startsWith('/'),
      /** The name of one field, without its parents. By default, all are covered. */
      field: z.string().min(1).optional(),
      reason: z.string().trim().min(1),
    }),
  ),
})

export interface LintExceptions {
  allow(ruleId: string, appId: string, fieldName?: string): boolean
}

export const noLintExceptions: LintExceptions = { allow: () => false }

export const mergeLintExceptions = (exceptions: LintExceptions, otherExceptions: LintExceptions): LintExceptions => ({
  allow: (...finding) => exceptions.allow(...finding) || otherExceptions.allow(...finding),
})

/**
 * Parses an exceptions file.
 * @throws DcosctlError USAGE with the line of the first mistake
 */
export function parseLintExceptions(yamlText: string, path: string): LintExceptions {
  const refuse = (lineNumber: number, problemMessage: string) =>
    usageError(`${path} can't be used, line ${lineNumber}: ${problemMessage}`, `edit ${path}, then try again`)
  const sizeProblem = findYamlTooLargeProblem(yamlText)
  if (sizeProblem !== undefined) throw refuse(1, sizeProblem)
  const document = parseYamlWithLocations(yamlText)
  if ('problems' in document)
    throw refuse(document.problems[0]?.line ?? 1, document.problems[0]?.message ?? 'it is empty')
  if (document.value === null) throw refuse(1, 'it is empty')
  const schemaResult = exceptionsSchema.safeParse(document.value)
  if (!schemaResult.success) {
    const [schemaIssue] = schemaResult.error.issues
    throw refuse(document.lineOf(schemaIssue?.path ?? []), schemaIssue?.message ?? 'its structure is not as expected')
  }
  const { exceptions } = schemaResult.data
  return {
    allow: (ruleId, appId, fieldName) =>
      exceptions.some(
        ({ rule, app, field = fieldName }) =>
          rule === ruleId && field === fieldName && isWithinGroup(appId, app.replace(/\/$/, '')),
      ),
  }
}

/**
 * Returns a function that looks up the lint exceptions of a folder and its parents, up to the path that the user named.
 * A file that somebody else put higher up must not hide findings.
 */
export function createExceptionsLookup(lintedRootPath: string): (folder: string) => Promise<LintExceptions> {
  const exceptionsByFolder = new Map<string, LintExceptions>()
  const findExceptions = async (folder: string): Promise<LintExceptions> => {
    const cachedExceptions = exceptionsByFolder.get(folder)
    if (cachedExceptions) return cachedExceptions
    const ownExceptions = await readFolderExceptions(folder)
    // Stop at the path that the user named. The relative path is `..` if that is a file in this folder.
    const isTop = ['', '..'].includes(relative(lintedRootPath, folder))
    const exceptions = isTop ? ownExceptions : mergeLintExceptions(ownExceptions, await findExceptions(dirname(folder)))
    exceptionsByFolder.set(folder, exceptions)
    return exceptions
  }
  return findExceptions
}

async function readFolderExceptions(folder: string): Promise<LintExceptions> {
  const path = join(folder, lintExceptionsFileName)
  if (!existsSync(path)) return noLintExceptions
  if (await resolvesOutsideFolder(folder, path)) throw usageError(`${path} is a link that leads out of its folder.`)
  return readLintExceptions(path)
}

/**
 * Reads an exceptions file, if a path is given.
 * @throws DcosctlError USAGE if it can't be read
 */
export const readLintExceptions = async (path: string | undefined): Promise<LintExceptions> =>
  path === undefined ? noLintExceptions : parseLintExceptions((await readDefinitionText(path)).text, path)
