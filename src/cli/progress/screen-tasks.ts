// Turns rows into listr2 tasks that are only displayed, never run.
import { Listr, type ListrDefaultRendererTask, ListrTaskState } from 'listr2'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { wrapText } from '../../base/text/wrap.ts'
import type { ScreenRow, StatusMark } from './marks.ts'

const taskStateByMark: { readonly [M in StatusMark]: ListrTaskState } = {
  'not-begun': ListrTaskState.WAITING,
  'under-way': ListrTaskState.STARTED,
  done: ListrTaskState.COMPLETED,
  stopped: ListrTaskState.FAILED,
  stands: ListrTaskState.CANCELLED,
}

/** Updates the tasks to match the rows. `columns` is the line width, which shrinks by two per nesting level. */
export function updateListrTasksFromRows(
  tasks: ListrDefaultRendererTask[],
  rows: readonly ScreenRow[],
  columns: number,
): void {
  tasks.length = Math.min(tasks.length, rows.length)
  rows.forEach(({ mark, lines, rows: inner }, index) => {
    const task = tasks[index] ?? newTask()
    tasks[index] = task
    task.title = lines.flatMap(line => wrapText(toPrintableLine(line), columns)).join('\n')
    task.state = taskStateByMark[mark]
    task.subtasks ??= []
    updateListrTasksFromRows(task.subtasks, inner, columns - 2)
  })
}

function newTask(): ListrDefaultRendererTask {
  const list = new Listr<unknown, 'default', 'silent'>([{ title: '', task: () => undefined }], {
    registerSignalListeners: false,
    exitOnError: false,
  })
  const [task] = list.tasks
  if (!task) throw new Error('listr2 made no task')
  task.isEnabled = () => true
  return task
}
