// The software bill of materials, in CycloneDX 1.6. A scanner finds nothing else in a bundle, which has no `dependencies`.
import type { BundledPackage } from './bundled-packages.ts'

type NpmPackage = Omit<BundledPackage, 'folder'>

interface Component {
  readonly type: 'application' | 'library'
  readonly name: string
  readonly version: string
  readonly purl: string
  readonly cpe?: string
  readonly licenses?: readonly { readonly expression: string }[]
}

function describeNpmPackage({ name, version, license }: NpmPackage): Component {
  const purl = `pkg:npm/${name.replace('@', '%40')}@${encodeURIComponent(version)}`
  return { type: 'library', name, version, purl, ...(license ? { licenses: [{ expression: license }] } : {}) }
}

/** @param part `node=VERSION`, or a Debian package as `NAME=VERSION=SOURCE=RELEASE` */
function describeRuntimePart(part: string): Component {
  const [name = '', version = '', source, release] = part.split('=')
  if (name === 'node') {
    const cpe = `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`
    return { type: 'application', name, version, purl: `pkg:generic/node@${version}`, cpe }
  }
  const purl = `pkg:deb/debian/${encodeURIComponent(name)}@${encodeURIComponent(version)}`
  return { type: 'library', name, version, purl: `${purl}?distro=debian-${release}&upstream=${source}` }
}

/** It has no date and no serial number, so that two builds of one commit are equal. */
export function sbomOf(own: NpmPackage, packages: readonly NpmPackage[], runtime: readonly string[]): object {
  const all = [...packages.map(describeNpmPackage), ...runtime.map(describeRuntimePart)]
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { ...describeNpmPackage(own), type: 'application' } },
    components: [...new Map(all.map(component => [component.purl, component])).values()],
  }
}
