// The script that moves an old DC/OS aside and installs a new one. Needs only EL7.
import { readScript } from '../../base/shell/script.ts'

export const dcosInstallDir = '/opt/mesosphere'

/** The old installation is moved here, beside the new one, so that the move takes neither time nor space. */
export const oldInstallDir = `${dcosInstallDir}.old`

/** Returns the commit of DC/OS that a dcos_install.sh installs, or undefined for any other text. */
export function parseInstallScriptCommit(script: string): string | undefined {
  // A node upgrade script has the same commit line, so also look for an install-only flag.
  return script.includes('--disable-preflight') ? /^# {3}dcos image commit: (\w+)$/m.exec(script)?.[1] : undefined
}

export const installDcosScript = readScript(import.meta, 'scripts/install-dcos.sh')
