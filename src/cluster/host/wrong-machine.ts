import { DcosctlError } from '../../base/errors.ts'

/** The machine that answers is not the node of the cluster file: its address, role, id or folders differ. */
export class WrongMachineError extends DcosctlError {}
