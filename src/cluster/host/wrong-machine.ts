import { DcosctlError } from '../../base/errors.ts'

/** The machine that answers is not the node of the cluster file: its address, role, id or folders differ. */
export class WrongMachineError extends DcosctlError {}

/** The machine can't say who it is, as when its disk is dying. It is not used, but it may well be the right one. */
export class UnidentifiedMachineError extends DcosctlError {}
