// What dcosctl does with each keyword of ssh_config(5). Keywords are in lower case.

const words = (spaceSeparatedWords: string): readonly string[] => spaceSeparatedWords.trim().split(/\s+/)

/** These decide which machine is reached, as whom, and by which host key. dcosctl does not guess their value. */
export const decisiveKeywords: ReadonlySet<string> = new Set(
  words(`hostname user port identityfile identitiesonly identityagent proxyjump proxycommand proxyusefdpass
    userknownhostsfile hostkeyalias canonicalizehostname knownhostscommand revokedhostkeys`),
)

/** The keywords whose values are used, or checked, in `host-settings.ts`. */
export const followedKeywords: ReadonlySet<string> = new Set([
  ...decisiveKeywords,
  ...words('addressfamily certificatefile globalknownhostsfile ignoreunknown tag'),
])

/**
 * When the user hears of a line that is not followed: `always` in a warning, and otherwise in the error if that part of
 * a connection fails.
 */
export type SshConcern = 'always' | 'route' | 'login' | 'host key'

interface UnsupportedKeyword {
  readonly affectedPhase: SshConcern
  /** Values with which ssh does what dcosctl does. */
  readonly agreesWith?: RegExp
}

const unsupported = (spaceSeparatedKeywords: string, affectedPhase: SshConcern, agreesWith?: RegExp) =>
  words(spaceSeparatedKeywords).map(keyword => [keyword, { affectedPhase, ...(agreesWith && { agreesWith }) }] as const)

export const offValue = /^(no|false|none)$/i

export const unsupportedKeywords: ReadonlyMap<string, UnsupportedKeyword> = new Map([
  // dcosctl may get in where ssh would not, or from another address.
  ...unsupported('bindaddress bindinterface refuseconnection requiredrsasize', 'always', offValue),
  ...unsupported('pubkeyauthentication', 'always', /^(yes|true|unbound|host-bound)$/i),
  // ssh may get in where dcosctl can't.
  ...unsupported('ciphers kexalgorithms macs', 'route'),
  ...unsupported('controlpath pkcs11provider securitykeyprovider smartcarddevice', 'login', offValue),
  ...unsupported('gssapiauthentication gssapikeyexchange hostbasedauthentication', 'login', offValue),
  ...unsupported('preferredauthentications', 'login', /^publickey$/),
  ...unsupported('pubkeyacceptedalgorithms pubkeyacceptedkeytypes', 'login'),
  ...unsupported('stricthostkeychecking', 'host key', /^(yes|true|ask)$/i),
  ...unsupported('checkhostip nohostauthenticationforlocalhost verifyhostkeydns', 'host key', offValue),
  ...unsupported('casignaturealgorithms hostkeyalgorithms', 'host key'),
])

/**
 * These concern terminals, forwarding, prompts or time limits, only refine one of the above, or are obsolete. Those of
 * Debian, Red Hat and Apple are included.
 */
export const irrelevantKeywords: ReadonlySet<string> = new Set(
  words(`addkeystoagent afstokenpassing applemultipath batchmode canonicaldomains canonicalizefallbacklocal
    canonicalizemaxdots canonicalizepermittedcnames challengeresponseauthentication channeltimeout cipher
    clearallforwardings compression compressionlevel connectionattempts connecttimeout controlmaster controlpersist
    dsaauthentication dynamicforward enableescapecommandline enablesshkeysign escapechar exitonforwardfailure
    fallbacktorsh fingerprinthash forkafterauthentication forwardagent forwardx11 forwardx11timeout forwardx11trusted
    gatewayports globalknownhostsfile2 gssapiclientidentity gssapidelegatecredentials gssapikexalgorithms
    gssapirenewalforcesrekey gssapiserveridentity gssapitrustdns hashknownhosts hostbasedacceptedalgorithms
    hostbasedkeytypes ipqos kbdinteractiveauthentication kbdinteractivedevices keepalive kerberosauthentication
    kerberostgtpassing localcommand localforward loglevel logverbose numberofpasswordprompts obscurekeystroketiming
    passwordauthentication permitlocalcommand permitremoteopen protocol protocolkeepalives rekeylimit remotecommand
    remoteforward requesttty rhostsauthentication rhostsrsaauthentication rsaauthentication sendenv
    serveralivecountmax serveraliveinterval sessiontype setenv setuptimeout skeyauthentication stdinnull
    streamlocalbindmask streamlocalbindunlink syslogfacility tcpkeepalive tisauthentication tunnel tunneldevice
    updatehostkeys useblacklistedkeys usekeychain useprivilegedport userknownhostsfile2 useroaming usersh
    versionaddendum visualhostkey warnweakcrypto xauthlocation`),
)
