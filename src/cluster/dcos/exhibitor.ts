// Asks Exhibitor about ZooKeeper. Beware: some of its GETs (`/cluster/restart`) change state.
import { z } from 'zod'
import { askJson, readJson, type Service } from '../../clients/http/service.ts'
import { nodeName } from '../../plan/values.ts'

export const exhibitor = { ports: [8181], says: 'Exhibitor' } as const

export const tlsFolder = '/var/lib/dcos/exhibitor-tls-artifacts'

/** Exhibitor uses TLS if all of these files exist (dcos/dcos start_exhibitor.py). */
export const keyStores = ['truststore.jks', 'clientstore.jks', 'serverstore.jks'] as const

const row = z.object({ hostname: nodeName, code: z.number(), description: z.string(), isLeader: z.boolean() })
export type ExhibitorRow = z.output<typeof row>

/**
 * Returns the status of each server. `isLeader` marks the ZooKeeper leader, and code 3 means "serving" (dcos/exhibitor
 * ClusterResource.java).
 */
export const clusterStatus = (service: Service): Promise<ExhibitorRow[]> =>
  askJson(service, '/exhibitor/v1/cluster/status', z.array(row))

export const serving = 3

const configState = z.object({ config: z.object({ rollInProgress: z.boolean() }) })

/**
 * Returns true during a rolling configuration change, in which Exhibitor restarts one ZooKeeper after another. Returns
 * undefined if exhibitor_admin_password is set: only the status is then readable without it (recorded in
 * test/fixtures/exhibitor).
 */
export async function rollInProgress(service: Service): Promise<boolean | undefined> {
  const path = '/exhibitor/v1/config/get-state'
  const answer = await service.ask({ path })
  return answer.status === 401 ? undefined : readJson(service, path, answer, configState).config.rollInProgress
}

/**
 * Queries Exhibitor with curl on the master. With mutual TLS (DC/OS Enterprise 2.0 and later) Exhibitor needs a
 * certificate that only root there can read, and the key never leaves the master. `$1` is the master's address, `$2`
 * the path, `$3` the timeout in seconds. Prints the body, then the status on the last line. DC/OS puts `localhost` into
 * the server's certificate (dcos/dcos start_exhibitor.py). Works with curl 7.29 (EL7).
 */
export const askOverTlsScript = `
folder=${tlsFolder}
[ -r "$folder/client-key.pem" ] || exit 90
exec curl -q -sS -g --noproxy '*' --max-time "$3" -w '\\n%{http_code}' --cacert "$folder/root-cert.pem" \
  --cert "$folder/client-cert.pem" --key "$folder/client-key.pem" --resolve "localhost:${exhibitor.ports[0]}:$1" "https://localhost:${exhibitor.ports[0]}$2"`

/** The exit code of the script above if the master has no client certificate. */
export const noCertificate = 90
