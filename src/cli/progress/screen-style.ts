// The symbols and colours of the screen, for listr2.
import { styleText } from 'node:util'
import { ListrDefaultRendererLogLevels as Icon, type ListrDefaultRendererOptions } from 'listr2'

export const screenIcons: NonNullable<ListrDefaultRendererOptions['icon']> = {
  [Icon.WAITING]: '·',
  [Icon.FAILED_WITH_FAILED_SUBTASKS]: '✖',
  [Icon.COMPLETED_WITH_FAILED_SUBTASKS]: '✔',
  [Icon.CANCELLED]: '‖',
}

type Colour = Parameters<typeof styleText>[0]

/** Our own icon colours, because listr2 checks whether stdout is a terminal, but this screen is on stderr. */
const colours: { readonly [I in Icon]?: Colour } = {
  [Icon.PENDING]: 'yellow',
  [Icon.COMPLETED]: 'green',
  [Icon.FAILED]: 'red',
  [Icon.FAILED_WITH_FAILED_SUBTASKS]: 'red',
  [Icon.CANCELLED]: 'yellow',
  [Icon.WAITING]: 'dim',
}

export const createIconColours = (wanted: boolean): NonNullable<ListrDefaultRendererOptions['color']> =>
  Object.fromEntries(
    Object.values(Icon).map(icon => {
      const colour = wanted ? colours[icon] : undefined
      return [icon, (text = '') => (colour ? styleText(colour, text, { validateStream: false }) : text)]
    }),
  )
