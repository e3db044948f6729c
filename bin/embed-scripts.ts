// A plugin for the bundler: replaces each call of `readScript` with the script, since a bundle has no .sh files.
import { dirname } from 'node:path'
import type { Plugin } from 'rolldown'
import { readScript } from '../src/base/shell/script.ts'

export const embedScripts: Plugin = {
  name: 'embed-scripts',
  transform: {
    filter: { id: /\/src\/(?!base\/shell\/)/, code: 'readScript(' },
    handler(code, id) {
      const embedded = code.replaceAll(/readScript\(\s*import\.meta,\s*'([^']+)',?\s*\)/g, (_, name: string) =>
        JSON.stringify(readScript({ dirname: dirname(id) }, name)),
      )
      if (/\breadScript\(/.test(embedded)) throw new Error(`${id} calls readScript with a name that is no literal`)
      return embedded
    },
  },
}
