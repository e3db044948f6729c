// Rules about memory: Mesos kills containers that use too much.

import type { LocatedValue } from '../../../../clients/marathon/located-value.ts'
import { everyContainer, type Rule } from '../rule.ts'
import type { Container } from '../workload.ts'

/** The minimum memory that Mesos gives a container (apache/mesos src/slave/constants.hpp, MIN_MEMORY). */
const least = 32

/** Our own choice. A JVM takes about 100 MB without any application. */
const leastForJava = 256

const javaImage = /(^|[/-])(java|openjdk|jdk|jre|tomcat|jetty|kafka|cassandra|elasticsearch|zookeeper)\b/

export const tooLittleMemory: Rule = {
  id: 'too-little-memory',
  severity: 'warning',
  why: 'When a container uses more memory than it asked for, Mesos kills it. The app then fails under load, or never starts.',
  find: everyContainer(container => {
    const { memory, image } = container
    if (memory.number === undefined) return []
    const heap = heapOf(container)
    const said = sayTooLittle(memory.number, heap?.megabytes, usesJava(container, image))
    return said ? [{ at: memory, ...said }] : []
  }),
}

/**
 * Besides its heap, a JVM needs memory for classes, threads and buffers, and more for a larger heap. The formula is our
 * own.
 */
const neededWithHeap = (heap: number): number => heap + Math.ceil(heap / 10) + 100

function sayTooLittle(memory: number, heap: number | undefined, java: boolean) {
  if (heap !== undefined && memory < neededWithHeap(heap))
    return {
      message: `The Java heap may grow to ${heap} MB, but the container has ${memory} MB in all.`,
      suggestion: `ask for at least ${neededWithHeap(heap)} MB, or lower -Xmx`,
    }
  if (java && heap === undefined && memory < leastForJava)
    return {
      message: `${memory} MB is too little for Java.`,
      suggestion: `ask for at least ${leastForJava} MB, and set -Xmx`,
    }
  if (memory <= least)
    return {
      message: `${memory} MB is very little: Mesos makes no container smaller than ${least} MB.`,
      suggestion: 'measure what the app uses, then ask for a third more',
    }
  return undefined
}

const usesJava = ({ commands }: Container, image: LocatedValue): boolean =>
  javaImage.test(image.text ?? '') || commands.some(({ text }) => /(^|[\s/])java\s/.test(text ?? ''))

function heapOf({ commands, variables }: Container): { readonly megabytes: number } | undefined {
  const texts = [...commands, ...variables.map(([, value]) => value)].flatMap(({ text }) => text ?? [])
  for (const text of texts) {
    const [, size, unit = ''] = /-Xmx(\d+)([kmg]?)\b/i.exec(text) ?? []
    if (size !== undefined) return { megabytes: Math.round(Number(size) * (perUnit[unit.toLowerCase()] ?? 1)) }
  }
  return undefined
}

const perUnit: Readonly<Record<string, number>> = { '': 1 / 1024 / 1024, k: 1 / 1024, m: 1, g: 1024 }
