// Health checks for Marathon's apps, deployments and launch queue, and for the SDK services that it starts.

import { formatDuration } from '../../base/text/durations.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest, uniqueSuggestions } from '../../base/text/suggestion.ts'
import { blueGreenReplacedVersionLabel } from '../../clients/marathon/blue-green-labels.ts'
import { listAffectedIds } from '../../clients/marathon/marathon.ts'
import { findAppsWithoutOffers } from '../../cluster/discovery/mesos/missing-offers.ts'
import { isUnpinnedImage } from '../../operations/apps/lint/rules/images.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import type { HealthCheck } from '../checklist/health-check.ts'
import { formatSdkServices } from '../status/format-status.ts'
import { listSdkSchedulerIds } from '../status/parts.ts'
import { stuckDeploymentLimit } from '../status/stuck-deployments.ts'

const apiDocsUrl = 'https://mesosphere.github.io/marathon/docs/rest-api.html'

export const marathonHealthChecks: readonly HealthCheck[] = [
  {
    id: 'apps-healthy',
    title: 'Marathon: every app and pod runs and is healthy',
    category: 'apps',
    severity: 'warning',
    why: "Fix unhealthy apps before an upgrade. Afterwards, you can't tell whether the upgrade broke them.",
    source: apiDocsUrl,
    async ask({ fetchApps, getDeployments }) {
      const deployingAppIds = new Set((await getDeployments()).flatMap(listAffectedIds))
      const allApps = await fetchApps()
      const appProblems = allApps.flatMap(({ id, instances, tasksRunning, tasksUnhealthy }) => {
        if (deployingAppIds.has(id)) return []
        if (tasksRunning < instances) return [`${id} runs ${tasksRunning} of ${instances}`]
        return tasksUnhealthy > 0 ? [`${id} has ${tasksUnhealthy} unhealthy`] : []
      })
      const expected = 'all instances running, none unhealthy'
      if (appProblems.length === 0) return passVerdict(`${allApps.length} apps and pods, all healthy`, expected)
      return failVerdict(formatShortList(appProblems), expected, 'see why in the logs of its tasks')
    },
  },
  {
    id: 'services-healthy',
    title: 'SDK services: every pod runs and is ready',
    category: 'apps',
    severity: 'warning',
    why: 'The app of a service such as Kafka stays healthy while pods are missing. A deployment of new settings may take the limit of deployments-end for each of its steps.',
    source: 'https://github.com/mesosphere/dcos-commons (HealthResource)',
    async ask({ fetchApps, fetchSdkServices }) {
      const expected = 'every pod ready, unless it is being deployed'
      if (listSdkSchedulerIds(await fetchApps()).length === 0) return passVerdict('there is none', expected)
      const services = await fetchSdkServices()
      const problems = services.filter(({ state }) => state === 'unhealthy' || state === 'unknown')
      if (problems.length === 0) return passVerdict(formatSdkServices({ value: services }), expected)
      return {
        passed: false,
        ...(problems.every(({ state }) => state === 'unknown') && { unknown: true }),
        observed: formatShortList(
          problems.map(({ name, message }) => `${name}: ${message}`),
          '; ',
        ),
        expected,
        next: uniqueSuggestions(problems.flatMap(problem => problem.suggestions)).slice(0, 3),
      }
    },
  },
  {
    id: stuckDeploymentLimit.id,
    title: 'Marathon: no deployment is stuck',
    category: 'apps',
    severity: 'warning',
    why: 'A deployment that does not end locks its apps, and no upgrade can start. Usually new instances are unhealthy or find no agent.',
    source: `${apiDocsUrl} (our own limit)`,
    limit: { usual: stuckDeploymentLimit.usual, unit: 'min' },
    async ask({ getDeployments, now }, maxDeployMinutes) {
      const allDeployments = await getDeployments()
      const stuckDeploymentTexts = allDeployments.flatMap(deployment => {
        const { version } = deployment
        const deployAgeSeconds = version === undefined ? 0 : (now - Date.parse(version)) / 1000
        return deployAgeSeconds > maxDeployMinutes * 60
          ? [`${formatShortList(listAffectedIds(deployment))} for ${formatDuration(deployAgeSeconds)}`]
          : []
      })
      const expectedText = `every deployment ends within ${maxDeployMinutes} min`
      if (stuckDeploymentTexts.length === 0) return passVerdict('none is stuck', expectedText)
      const suggestion = suggest`see what it waits for, and how to roll it back:  dcosctl status`
      return failVerdict(formatShortList(stuckDeploymentTexts, '; '), expectedText, suggestion)
    },
  },
  {
    id: 'versions-replaced',
    title: 'Marathon: no deployment was left half way',
    category: 'apps',
    severity: 'note',
    why: 'If a blue-green or canary deployment is abandoned, both versions of the app keep running. Until you remove one, dcosctl refuses the next such deployment of the app.',
    source: 'https://github.com/mesosphere/marathon-lb#zero-downtime-deployments',
    async ask({ fetchApps }) {
      const unfinishedAppIds = (await fetchApps()).flatMap(({ id, labels }) =>
        labels?.[blueGreenReplacedVersionLabel] === undefined ? [] : [id],
      )
      const expectedText = 'no app runs beside its old version'
      const [firstUnfinishedAppId] = unfinishedAppIds
      if (firstUnfinishedAppId === undefined) return passVerdict('none was', expectedText)
      const remedy = suggest`continue (dcosctl run resume), or go back:  dcosctl apps rollback ${firstUnfinishedAppId.replace(/-next$/, '')}`
      return failVerdict(`unfinished: ${formatShortList(unfinishedAppIds)}`, expectedText, remedy)
    },
  },
  {
    id: 'apps-placed',
    title: 'Marathon: every app finds an agent',
    category: 'apps',
    severity: 'warning',
    why: 'An app that keeps waiting needs more than any agent has free, has constraints that no agent meets, or gets no offers from Mesos: because of a quota, or of a framework that holds them.',
    source: `${apiDocsUrl} (our own limit)`,
    limit: { usual: 10, unit: 'min' },
    async ask({ ctx, fetchQueue, now }, minutes) {
      const waitingApps = (await fetchQueue()).filter(
        ({ waits, since }) => waits === 'for-offers' && since !== undefined && now - since.getTime() > minutes * 60_000,
      )
      const expected = `no app waits longer than ${minutes} min for an offer`
      if (waitingApps.length === 0) return passVerdict('none waits for long', expected)
      const waitingIds = waitingApps.map(({ appId }) => appId)
      const [withoutOffers] = await findAppsWithoutOffers(ctx, waitingIds)
      const observed = `waiting: ${formatShortList(waitingIds)}${withoutOffers ? `; ${withoutOffers.message}` : ''}`
      const remedy = withoutOffers?.suggestion ?? suggest`see what no agent has:  dcosctl apps lint --live`
      return failVerdict(observed, expected, remedy)
    },
  },
  {
    id: 'apps-stay-up',
    title: 'Marathon: no app keeps failing',
    category: 'apps',
    severity: 'warning',
    why: 'After each failure, Marathon waits longer before it starts the app again. Until you fix the app, it is down most of the time.',
    source: apiDocsUrl,
    async ask({ fetchQueue }) {
      const delayedFailingApps = (await fetchQueue()).filter(({ waits }) => waits === 'after-failures')
      const expectedText = 'no app that Marathon delays after failures'
      if (delayedFailingApps.length === 0) return passVerdict('none is delayed', expectedText)
      const suggestion = 'see why it ended, in the logs of its last task'
      return failVerdict(
        `delayed after failures: ${formatShortList(delayedFailingApps.map(({ appId }) => appId))}`,
        expectedText,
        suggestion,
      )
    },
  },
  {
    id: 'images-fixed',
    title: 'Marathon: every image has a version',
    category: 'apps',
    severity: 'note',
    why: 'Without a tag, or with the tag "latest", agents that pull the image on different days run different versions. When a task moves to another agent, your app may change.',
    source: 'https://docs.docker.com/build/building/best-practices/#pin-base-image-versions',
    async ask({ fetchApps }) {
      const expected = 'no image without a tag, or tagged latest'
      const unpinnedIds = (await fetchApps()).filter(({ images }) => images.some(isUnpinnedImage)).map(({ id }) => id)
      if (unpinnedIds.length === 0) return passVerdict('every image has one', expected)
      const remedy = suggest`see what to change in them:  dcosctl apps lint --live`
      return failVerdict(`can change at any time: ${formatShortList(unpinnedIds)}`, expected, remedy)
    },
  },
]
