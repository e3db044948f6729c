// Writes Prometheus' text format (prometheus.io/docs/instrumenting/exposition_formats).

export interface PrometheusMetric {
  readonly name: string
  readonly help: string
  readonly samples: readonly { readonly value: number; readonly labels: Readonly<Record<string, string>> }[]
}

export const formatPrometheusMetrics = (metrics: readonly PrometheusMetric[]): string =>
  metrics
    .map(({ name, help, samples }) => {
      const sampleLines = samples.map(({ value, labels }) => `${name}${labelsText(labels)} ${value}\n`)
      return `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${sampleLines.join('')}`
    })
    .join('')

/** Formats a sample's labels, escaping backslashes, quotes and line feeds in the values. */
const labelsText = (labelValueByName: Readonly<Record<string, string>>): string =>
  `{${Object.entries(labelValueByName)
    .map(([name, value]) => `${name}="${value.replace(/[\\"\n]/g, char => (char === '\n' ? '\\n' : `\\${char}`))}"`)
    .join(',')}}`
