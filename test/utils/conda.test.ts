// Where programs from conda-forge are kept, and what tests are told without them.
import { expect, onTestFinished, test, vi } from 'vitest'
import { condaFolder, condaMissing, ensureConda } from './conda.ts'
import { isOptional } from './needs.ts'

const program = { name: 'Example', packages: ['example=1'] }

test('a changed recipe is installed into another folder', () => {
  const recipes = [program, { ...program, packages: ['example=2'] }, { ...program, finish: 'true' }]

  expect(new Set(recipes.map(condaFolder)).size).toBe(3)
})

test('without micromamba a program stays missing, and the error says what to install', () => {
  vi.stubEnv('PATH', '')
  onTestFinished(() => void vi.unstubAllEnvs())

  expect(() => ensureConda(program, () => undefined)).toThrow('Install micromamba first')
  expect(isOptional(condaMissing(program))).toBe(true)
})
