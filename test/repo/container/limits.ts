// What a default Docker container may not do, as the runtime configuration of an OCI container.

/** Capabilities that Docker leaves to root (docs.docker.com/engine/containers/run, "Runtime privilege"). */
const capabilities = [
  ...['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'KILL', 'MKNOD', 'NET_BIND_SERVICE', 'NET_RAW'],
  ...['SETFCAP', 'SETGID', 'SETPCAP', 'SETUID', 'SYS_CHROOT', 'AUDIT_WRITE'],
].map(name => `CAP_${name}`)

const mounting = [
  'mount',
  'umount2',
  'pivot_root',
  'fsopen',
  'fsconfig',
  'fsmount',
  'fspick',
  'move_mount',
  'open_tree',
]
const entering = ['unshare', 'setns', 'mount_setattr', 'open_by_handle_at']
const ofTheMachine = ['bpf', 'perf_event_open', 'keyctl', 'add_key', 'request_key', 'reboot', 'swapon', 'swapoff']

/** Flags of clone(2) that ask for a new namespace: mount, cgroup, uts, ipc, user, pid, network. */
const namespaceFlags = [0x00020000, 0x02000000, 0x04000000, 0x08000000, 0x10000000, 0x20000000, 0x40000000]
const errno = { EPERM: 1, ENOSYS: 38 }

const refuse = (names: readonly string[], more: object = {}) => ({
  names,
  action: 'SCMP_ACT_ERRNO',
  errnoRet: errno.EPERM,
  ...more,
})

const seccomp = {
  defaultAction: 'SCMP_ACT_ALLOW',
  syscalls: [
    refuse([...mounting, ...entering, ...ofTheMachine]),
    ...namespaceFlags.map(flag =>
      refuse(['clone'], { args: [{ index: 0, value: flag, valueTwo: flag, op: 'SCMP_CMP_MASKED_EQ' }] }),
    ),
    // Its flags are in memory, where no filter sees them; programs fall back to clone.
    refuse(['clone3'], { errnoRet: errno.ENOSYS }),
  ],
}

const mount = (destination: string, type: string, ...options: readonly string[]) => ({
  destination,
  type,
  source: type,
  options: ['nosuid', ...options],
})

export interface Bind {
  readonly from: string
  readonly to: string
  readonly mode: 'ro' | 'rw'
}

export interface Contained {
  readonly root: string
  readonly command: readonly string[]
  readonly folder: string
  readonly env: Readonly<Record<string, string>>
  readonly binds: readonly Bind[]
}

/** As config.json of opencontainers/runtime-spec 1.0. The network is this machine's: packages come through it. */
export const configOf = ({ root, command, folder, env, binds }: Contained) => ({
  ociVersion: '1.0.2',
  hostname: 'container',
  root: { path: root },
  process: {
    user: { uid: 0, gid: 0 },
    args: command,
    cwd: folder,
    env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
    capabilities: { bounding: capabilities, effective: capabilities, permitted: capabilities },
  },
  mounts: [
    mount('/proc', 'proc', 'noexec', 'nodev'),
    mount('/dev', 'tmpfs', 'strictatime', 'mode=755', 'size=65536k'),
    mount('/dev/pts', 'devpts', 'noexec', 'newinstance', 'ptmxmode=0666', 'mode=0620', 'gid=5'),
    mount('/dev/shm', 'tmpfs', 'noexec', 'nodev', 'mode=1777', 'size=65536k'),
    mount('/sys', 'sysfs', 'noexec', 'nodev', 'ro'),
    ...binds.map(({ from, to, mode }) => ({ destination: to, source: from, options: ['bind', mode] })),
  ],
  linux: {
    namespaces: ['pid', 'ipc', 'uts', 'mount'].map(type => ({ type })),
    seccomp,
    maskedPaths: ['/proc/kcore', '/proc/keys', '/proc/timer_list', '/sys/firmware'],
    readonlyPaths: ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'],
  },
})
