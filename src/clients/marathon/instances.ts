// Asks the leading Marathon which instances it has in its memory. It lists stopped ones too, if they have a volume.
import { z } from 'zod'
import { type HttpService, parseJsonResponse } from '../http/service.ts'

const listSchema = z.array(z.object({ id: z.string() })).default([])
const answerSchema = z.union([
  z.object({ app: z.object({ tasks: listSchema }) }).transform(({ app }) => app.tasks),
  z.object({ instances: listSchema }).transform(({ instances }) => instances),
])

/** Returns the ids of an app's tasks, or of a pod's instances. @throws UnexpectedResponseError */
export async function fetchInstanceIds(marathon: HttpService, id: string, isPod: boolean): Promise<readonly string[]> {
  const path = encodeURI(isPod ? `/v2/pods${id}::status` : `/v2/apps${id}`)
  const response = await marathon.request({ path, isLarge: true })
  return response.status === 404 ? [] : parseJsonResponse(marathon, path, response, answerSchema).map(each => each.id)
}
