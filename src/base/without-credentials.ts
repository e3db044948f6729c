// Makes a URL fit for a message.

/** Leaves out user and password, and the query, which may be a signature. Other text stays as it is. */
export const withoutCredentials = (url: string): string =>
  /^\w+:\/\//.test(url) ? url.replace(/\/\/[^/]*@/, '//').replace(/\?.*/s, '?…') : url
