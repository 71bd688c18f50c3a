import { MOVED_SOCKET, PUBLIC_SOCKET, SPARE_LINK, UNIT_DIRECTORY } from "./paths.ts";

export interface TextFile {
  readonly path: string;
  readonly text: string;
}

export interface SocketAccess {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** The names sort last, so that these files override the operator's drop-ins. */
export const DROP_INS = {
  listen: `${UNIT_DIRECTORY}/docker.socket.d/zz-skein.conf`,
  relink: `${UNIT_DIRECTORY}/docker.service.d/zz-skein.conf`,
  command: `${UNIT_DIRECTORY}/docker.service.d/zz-skein-command.conf`,
} as const;

const HEADER = "# Written by 'skein socket take'. Undo with 'skein socket return'.";
const EDITED = "# Edited: ";

/** The unit also records the operator's files in which the engine's address was changed. */
export function socketUnit({ uid, gid, mode }: SocketAccess, edited: readonly string[]): string {
  return `${[HEADER, ...edited.map((path) => EDITED + path)].join("\n")}
[Unit]
Description=Skein's API at Docker's socket path
# Containers that start with the engine must mount this socket.
Before=docker.service

[Socket]
ListenStream=${PUBLIC_SOCKET}
Service=skeind.service
SocketUser=${uid}
SocketGroup=${gid}
SocketMode=${(mode & 0o777).toString(8).padStart(4, "0")}
ExecStartPost=/bin/ln -f ${PUBLIC_SOCKET} ${SPARE_LINK}
# If skeind cannot start, waiting clients get an error and do not start it again.
FlushPending=yes

[Install]
WantedBy=sockets.target docker.service skeind.service
`;
}

export function editedFilesIn(unit: string): readonly string[] {
  const lines = unit.split("\n").filter((line) => line.startsWith(EDITED));
  return lines.map((line) => line.slice(EDITED.length));
}

export const RELINK_DROP_IN = dropIn(DROP_INS.relink, [
  "[Service]",
  `# A dockerd that created ${PUBLIC_SOCKET} deletes that path when it exits.`,
  `ExecStopPost=-/bin/sh -c 'test -e ${PUBLIC_SOCKET} || ln ${SPARE_LINK} ${PUBLIC_SOCKET}'`,
]);

/** `others` are the addresses of docker.socket that do not move, such as a TCP port. */
export function listenDropIn(others: readonly string[]): TextFile {
  const addresses = ["", MOVED_SOCKET, ...others];
  return dropIn(DROP_INS.listen, ["[Socket]", ...addresses.map((each) => `ListenStream=${each}`)]);
}

export function commandDropIn(command: string): TextFile {
  return dropIn(DROP_INS.command, ["[Service]", "ExecStart=", `ExecStart=${command}`]);
}

function dropIn(path: string, lines: readonly string[]): TextFile {
  return { path, text: `${[HEADER, ...lines].join("\n")}\n` };
}
