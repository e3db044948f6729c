// Removes secrets from a URL, so that it can appear in a message.

/** Removes the user, the password and the query, which may hold a signature. Text that is not a URL is unchanged. */
export const redactUrl = (url: string): string =>
  /^\w+:\/\//.test(url) ? url.replace(/\/\/[^/]*@/, '//').replace(/\?.*/s, '?…') : url
