// Finds code by the id that a plan has for it: `some-name` is the export `someNameCheck`, or `someNameHandler`.

type KebabCase<Name> = Name extends `${infer First}${infer Rest}`
  ? `${First extends Lowercase<First> ? First : `-${Lowercase<First>}`}${KebabCase<Rest>}`
  : ''

type ById<Exports, Suffix extends string> = {
  readonly [Name in keyof Exports as Name extends `${infer Id}${Suffix}` ? KebabCase<Id> : never]: Exports[Name]
}

export const getExportsById = <Exports extends object, Suffix extends string>(exports: Exports, suffix: Suffix) =>
  Object.fromEntries(
    Object.entries(exports)
      .filter(([name]) => name.endsWith(suffix))
      .map(([name, code]) => [name.slice(0, -suffix.length).replaceAll(/[A-Z]/g, '-$&').toLowerCase(), code]),
  ) as ById<Exports, Suffix>
