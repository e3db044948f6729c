// How a command reaches servers outside the cluster: by the variables, with the login of the cluster file.
import { defaultProxyEnvironmentOptions, type ProxyEnvironmentOptions } from '../../clients/http/outbound.ts'
import type { ClusterFile } from './schema.ts'
import { readSecret } from './secret-source.ts'

export const getProxyOptions = ({ proxy }: Pick<ClusterFile, 'proxy'>): ProxyEnvironmentOptions => ({
  ...defaultProxyEnvironmentOptions,
  readLogin: proxy && (() => readSecret('proxy.login', proxy.login, process.env)),
})
