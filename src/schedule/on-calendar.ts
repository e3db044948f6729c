// Translates a cron expression to OnCalendar lines of systemd.time(7). Pure.
import type { CronExpression, CronField } from '../formats/cron-expression.ts'

const names = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat']

/**
 * Translates a cron expression to systemd `OnCalendar` lines. systemd fires when any line matches, and only once if
 * several do. So cron's rule that either the day of the month or the day of the week may match translates exactly.
 */
export function cronToOnCalendar({ minutes, hours, days, months, weekdays }: CronExpression): readonly string[] {
  const time = `${list(hours)}:${list(minutes)}:00`
  const line = (weekday: string, day: string) => `${weekday}*-${list(months)}-${day} ${time}`
  const byWeekday = line(`${weekdays.values.map(value => names[value]).join(',')} `, '*')
  if (weekdays.every) return [line('', list(days))]
  return days.every ? [byWeekday] : [line('', list(days)), byWeekday]
}

const list = ({ every, values }: CronField): string =>
  every ? '*' : values.map(value => String(value).padStart(2, '0')).join(',')
