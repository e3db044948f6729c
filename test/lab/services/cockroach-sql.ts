// The few statements that the simulated CockroachDB understands: those of a dump, and of DC/OS' program that restores one.

type Table = { readonly definition: string; readonly inserts: readonly string[] }
type Database = Readonly<Record<string, Table>>
export type Databases = Readonly<Record<string, Database>>

export class SqlError extends Error {}

/** Splits at semicolons outside of strings, and drops comments. What follows the last semicolon is a statement, too. */
export function splitStatements(sql: string): readonly string[] {
  const statements = ['']
  for (const [token] of sql.matchAll(/'[^']*'|"[^"]*"|--[^\n]*|[^'";-]+|./gs))
    if (token === ';') statements.push('')
    else if (!token.startsWith('--')) statements.push(`${statements.pop()}${token}`)
  return statements.map(statement => statement.trim()).filter(statement => statement !== '')
}

function getDatabase(databases: Databases, name: string): Database {
  const found = Object.hasOwn(databases, name) ? databases[name] : undefined
  if (!found) throw new SqlError(`database "${name}" does not exist`)
  return found
}

function refuseExisting(things: object, kind: string, name: string): void {
  if (Object.hasOwn(things, name)) throw new SqlError(`${kind} "${name}" already exists`)
}

function without(databases: Databases, name: string): Databases {
  getDatabase(databases, name)
  return Object.fromEntries(Object.entries(databases).filter(([each]) => each !== name))
}

const lines = (rows: readonly string[]): string => rows.map(row => `${row}\n`).join('')

/** `current` is the database of the session. @throws SqlError */
export function execute(
  databases: Databases,
  current: string,
  statement: string,
): { databases: Databases; output: string } {
  const changed = (now: Databases, output: string) => ({ databases: now, output: `${output}\n` })
  const match = (pattern: RegExp) => pattern.exec(statement)?.slice(1) ?? []

  if (/^SHOW DATABASES$/i.test(statement))
    return {
      databases,
      output: lines(['database_name', ...[...Object.keys(databases), 'defaultdb', 'postgres', 'system'].toSorted()]),
    }
  const [shown] = match(/^SHOW TABLES FROM (\w+)$/i)
  if (shown)
    return { databases, output: lines(['table_name', ...Object.keys(getDatabase(databases, shown)).toSorted()]) }
  const [created] = match(/^CREATE DATABASE (\w+)$/i)
  if (created) {
    refuseExisting(databases, 'database', created)
    return changed({ ...databases, [created]: {} }, 'CREATE DATABASE')
  }
  const [dropped] = match(/^DROP DATABASE (\w+)(?: CASCADE)?$/i)
  if (dropped) return changed(without(databases, dropped), 'DROP DATABASE')
  const [from, to] = match(/^ALTER DATABASE (\w+) RENAME TO (\w+)$/i)
  if (from && to) {
    refuseExisting(databases, 'database', to)
    return changed({ ...without(databases, from), [to]: getDatabase(databases, from) }, 'RENAME DATABASE')
  }

  const put = (name: string, table: Table) => ({ ...databases, [current]: { ...databases[current], [name]: table } })
  const [defined] = match(/^CREATE TABLE (\w+) \(.+\)$/is)
  if (defined) {
    refuseExisting(getDatabase(databases, current), 'relation', defined)
    return changed(put(defined, { definition: statement, inserts: [] }), 'CREATE TABLE')
  }
  const [filled] = match(/^INSERT INTO (\w+) \([^)]+\) VALUES\s+\(.+\)$/is)
  if (!filled) throw new SqlError(`syntax error at or near "${statement.split(/\s/)[0]}"`)
  const table = getDatabase(databases, current)[filled]
  if (!table) throw new SqlError(`relation "${filled}" does not exist`)
  return changed(put(filled, { ...table, inserts: [...table.inserts, statement] }), 'INSERT')
}

/** As `cockroach dump` orders it: all tables, then their rows. @throws SqlError */
export function dump(databases: Databases, name: string): string {
  const tables = Object.entries(getDatabase(databases, name)).toSorted(([a], [b]) => a.localeCompare(b))
  const statements = [...tables.map(([, table]) => table.definition), ...tables.flatMap(([, table]) => table.inserts)]
  return statements.map(statement => `${statement};\n`).join('\n')
}
