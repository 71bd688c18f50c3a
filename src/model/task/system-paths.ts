// The paths of a host that belong to its operating system, and not to a service.

export type SystemPathKind = keyof typeof SYSTEM_PATHS;

/** The first match applies. */
const SYSTEM_PATHS = {
  socket: /\.sock$/,
  timeZone: /^\/etc\/(?:localtime|timezone)$/,
  /** Devices, the kernel's file systems, and files that last until a reboot. */
  runtime: /^\/(?:dev|proc|sys|run|var\/run)(?:\/|$)/,
  /** Every node has its own, but a service can leave files there. */
  common: /^\/(?:(?:tmp)?$|(?:lib\/modules|tmp\/\.X11-unix)(?:\/|$))/,
  /** A service that only reads these means those of the node on which it runs. */
  installed:
    /^\/(?:(?:etc|usr|var|var\/log)$|(?:boot|s?bin|lib(?:64)?|usr\/(?:s?bin|lib(?:64)?|share\/(?:zoneinfo|fonts|ca-certificates))|var\/(?:lib\/docker|log\/journal)|etc\/(?:passwd|group|hosts|hostname|machine-id|os-release|resolv\.conf|pki|ssl\/certs))(?:\/|$))/,
} as const;
const KINDS = Object.keys(SYSTEM_PATHS) as readonly SystemPathKind[];
/** The host's own programs need these, whatever a container does with them. */
const SHARED_WITH_HOST =
  /^\/(?:root|opt|srv|mnt|media|home(?:\/[^/]+)?|usr\/local|var\/(?:lib|tmp|cache|spool)|(?:etc\/(?:ssh|ssl|systemd|docker|skein)|var\/lib\/skein|.*\/\.ssh)(?:\/.*)?)$/;

export function systemPathKindOf(path: string): SystemPathKind | undefined {
  return KINDS.find((kind) => SYSTEM_PATHS[kind].test(path));
}

/** True for devices, sockets and the host's settings, which no backup should contain. */
export function isSystemPath(path: string): boolean {
  const kind = systemPathKindOf(path);
  return kind === "socket" || kind === "timeZone" || kind === "runtime";
}

/** True if a mount of the path means that of whichever node runs the task, so that it gets no home. */
export function isOnEveryNode(path: string, access: "read" | "write"): boolean {
  const kind = systemPathKindOf(path);
  return kind === "installed" ? access === "read" : kind !== undefined;
}

/** True if the path must not be replaced by a volume. */
export function isNeededByHost(path: string): boolean {
  return systemPathKindOf(path) !== undefined || SHARED_WITH_HOST.test(path);
}
