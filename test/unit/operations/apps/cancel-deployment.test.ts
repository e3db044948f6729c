// Which deployment `apps cancel` takes.
import { expect, test } from 'vitest'
import { planCancelDeployment } from '../../../../src/operations/apps/cancel-deployment.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

function plan(named: string) {
  const fake = fakeContext()
  fake.marathon.deployments.push({ id: 'd1', affectedApps: ['/shop/web'], affectedPods: [] })
  return planCancelDeployment(fake.ctx, named, false)
}

test.each(['d1', '/shop/web', 'shop/web'])('%s names the deployment of /shop/web', async named => {
  expect(await plan(named)).toMatchObject({ title: 'Roll back the deployment of /shop/web' })
})

test('a part of its path does not', async () => {
  await expect(plan('web')).rejects.toThrow('No deployment of web is running.')
})
