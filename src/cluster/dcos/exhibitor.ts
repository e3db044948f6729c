// Asks Exhibitor about ZooKeeper. Beware: some of its GETs (`/cluster/restart`) change state.
import { z } from 'zod'
import { askJson, readJson, type Service } from '../../clients/http/service.ts'
import { nodeName } from '../../plan/values.ts'

export const exhibitor = { ports: [8181], says: 'Exhibitor' } as const

export const tlsFolder = '/var/lib/dcos/exhibitor-tls-artifacts'

/** It uses TLS if all of them are there (dcos/dcos start_exhibitor.py). */
export const keyStores = ['truststore.jks', 'clientstore.jks', 'serverstore.jks'] as const

const row = z.object({ hostname: nodeName, code: z.number(), description: z.string(), isLeader: z.boolean() })
export type ExhibitorRow = z.output<typeof row>

/** `isLeader`: leads ZooKeeper. Code 3 is `serving` (dcos/exhibitor ClusterResource.java). */
export const clusterStatus = (service: Service): Promise<ExhibitorRow[]> =>
  askJson(service, '/exhibitor/v1/cluster/status', z.array(row))

export const serving = 3

const configState = z.object({ config: z.object({ rollInProgress: z.boolean() }) })

/**
 * During a rolling configuration change Exhibitor restarts one ZooKeeper after another. Undefined with
 * exhibitor_admin_password: without it, only the status is open (recorded in test/fixtures/exhibitor).
 */
export async function rollInProgress(service: Service): Promise<boolean | undefined> {
  const path = '/exhibitor/v1/config/get-state'
  const answer = await service.ask({ path })
  return answer.status === 401 ? undefined : readJson(service, path, answer, configState).config.rollInProgress
}

/**
 * With mutual TLS (DC/OS Enterprise from 2.0 on) it wants a certificate that only root of a master can read: curl asks
 * there, and the key stays. `$1` the master's address, `$2` path, `$3` seconds. Prints the body and, in a last line, the status.
 * DC/OS puts `localhost` into the server's certificate (dcos/dcos start_exhibitor.py). Works with curl 7.29 (EL7).
 */
export const askOverTlsScript = `
folder=${tlsFolder}
[ -r "$folder/client-key.pem" ] || exit 90
exec curl -q -sS -g --noproxy '*' --max-time "$3" -w '\\n%{http_code}' --cacert "$folder/root-cert.pem" \
  --cert "$folder/client-cert.pem" --key "$folder/client-key.pem" --resolve "localhost:${exhibitor.ports[0]}:$1" "https://localhost:${exhibitor.ports[0]}$2"`

/** The exit of the script above where a master has no such certificate. */
export const noCertificate = 90
