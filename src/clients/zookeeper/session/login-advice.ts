// Advice that names the settings for logging in to ZooKeeper. `init` has flags in their place, and no file yet.
import { type Suggestion, suggest, toStoredSuggestion } from '../../../base/text/suggestion.ts'

const adviceWithFlags = new Map<string, Suggestion>()

function advise(withKeys: Suggestion, withFlags: Suggestion): Suggestion {
  adviceWithFlags.set(toStoredSuggestion(withKeys), withFlags)
  return withKeys
}

/** Returns the form for `init` of any advice below, and other advice unchanged. */
export const toAdviceWithFlags = (advice: Suggestion): Suggestion =>
  adviceWithFlags.get(toStoredSuggestion(advice)) ?? advice

export const checkDigest = advise('look at the cluster file: zookeeper.auth', 'look at --digest-file')
export const logInAsAllowedUser = advise(
  'log in as a user whom the ACL allows: set zookeeper.auth (digest), zookeeper.sasl or zookeeper.tls.cert in the cluster file',
  'log in as a user whom the ACL allows: set --digest-file (digest), --sasl-user or --tls-cert',
)
export const addSasl = advise(
  suggest`Kerberos is not supported; for DIGEST-MD5, add to the cluster file:  zookeeper: { sasl: { user: USER, password: { file: PATH } } }`,
  suggest`Kerberos is not supported; for DIGEST-MD5, add:  --sasl-user USER --sasl-password-file FILE`,
)
export const removeSasl = advise(
  'from 3.9.6 on, DIGEST-MD5 needs fips-mode=false in zoo.cfg; otherwise remove zookeeper.sasl from the cluster file',
  'from 3.9.6 on, DIGEST-MD5 needs fips-mode=false in zoo.cfg; otherwise remove --sasl-user',
)
export const checkSasl = advise(
  "compare zookeeper.sasl in the cluster file with the Server section of the servers' JAAS file",
  "compare --sasl-user with the Server section of the servers' JAAS file",
)
export const addIntermediateCas = advise(
  "add the intermediate CAs to the file of zookeeper.tls.cert, or that CA to the servers' ssl.trustStore",
  "add the intermediate CAs to the file of --tls-cert, or that CA to the servers' ssl.trustStore",
)
export const adviseTlsSetting = (words: string, key: 'ca' | 'cert' | 'serverName'): Suggestion =>
  advise(
    suggest`${words} in the cluster file:  zookeeper.tls.${key}`,
    key === 'serverName' ? suggest`${words}:  --tls-server-name NAME` : suggest`${words}:  --tls-${key}`,
  )
