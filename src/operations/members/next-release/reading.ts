// What a member's host tells about the release of its next start.

export type ReleaseAtStart =
  /** It loads the very file, or image, that the server runs now. */
  | { readonly kind: 'unchanged' }
  /** `awaitsReload` is set if only unit files lead there that systemd has not read yet. */
  | { readonly kind: 'release'; readonly release: string; readonly awaitsReload?: true }
  | { readonly kind: 'unknown'; readonly reason: string }

export interface ReleaseReading {
  /** The release of the jar that the server has open, for a server that does not tell. */
  readonly openRelease?: string | undefined
  /** There are two if a reboot would run another command than a restart. */
  readonly nextStarts: readonly ReleaseAtStart[]
}

/** Vendors add to the number, as in zookeeper-3.4.6.2.6.5.0-292.jar. The server's own answer is cut in the same way. */
export const parseReleaseInName = (path: string): string | undefined =>
  /(?:^|\/)(?:apache-)?zookeeper-(\d{1,3}\.\d{1,3}\.\d{1,3})(?!\d)[^/]*$/.exec(path)?.[1]

export const parseReleaseNumber = (text = ''): string | undefined => /^\d{1,3}\.\d{1,3}\.\d{1,3}(?!\d)/.exec(text)?.[0]
