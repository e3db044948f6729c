// What a script says about its node: `name=value`, a line each.

/** For such scripts: `say NAME TEXT`, which may have several lines. One line starts no process. */
export const sayFunction = `say() {
  case $2 in *[[:cntrl:]]*) set -- "$1" "$(printf '%s' "$2" | tr '\\n' ' ')" ;; esac
  printf '%s=%s\\n' "$1" "$2"
}`

/** Ignores other lines. */
export function readSaid(output: string) {
  const said = output.split('\n').flatMap(line => {
    const at = line.indexOf('=')
    return at > 0 ? [[line.slice(0, at), line.slice(at + 1).trim()] as const] : []
  })
  const all = new Map(said)
  return {
    said,
    all,
    value: (name: string): string | undefined => all.get(name) || undefined,
    words: (name: string): readonly string[] => (all.get(name) ?? '').split(/\s+/).filter(word => word !== ''),
  }
}
