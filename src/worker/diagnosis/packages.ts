const DEBIAN_PACKAGES = {
  ip: "iproute2",
  bridge: "iproute2",
  nft: "nftables",
  nsenter: "util-linux",
  conntrack: "conntrack",
  wg: "wireguard-tools",
};

export type Program = keyof typeof DEBIAN_PACKAGES;

export const OVERLAY_PROGRAMS: readonly Program[] = ["ip", "bridge", "nft", "nsenter"];

interface Distribution {
  /** Values of `ID` or `ID_LIKE` in os-release(5). */
  readonly ids: readonly string[];
  readonly install: string;
  /** Package names that differ from Debian's. */
  readonly packages?: Partial<Record<Program, string>>;
}

const CONNTRACK_TOOLS = { conntrack: "conntrack-tools" };

const DISTRIBUTIONS: readonly Distribution[] = [
  { ids: ["debian", "ubuntu"], install: "apt-get install" },
  {
    ids: ["fedora", "rhel", "centos"],
    install: "dnf install",
    packages: { ...CONNTRACK_TOOLS, ip: "iproute", bridge: "iproute" },
  },
  { ids: ["suse", "opensuse", "sles"], install: "zypper install", packages: CONNTRACK_TOOLS },
  { ids: ["arch"], install: "pacman -S", packages: CONNTRACK_TOOLS },
  { ids: ["alpine"], install: "apk add", packages: CONNTRACK_TOOLS },
];

/** Names the programs and the command that installs them. `osRelease` is /etc/os-release's text. */
export function missingProgramsMessage(programs: readonly Program[], osRelease: string): string {
  const ids = osRelease
    .split("\n")
    .flatMap((line) => /^ID(?:_LIKE)?=["']?([\w .-]*)/.exec(line)?.[1]?.split(" ") ?? []);
  const distribution = DISTRIBUTIONS.find((each) => each.ids.some((id) => ids.includes(id)));
  const packages = [
    ...new Set(programs.map((name) => distribution?.packages?.[name] ?? DEBIAN_PACKAGES[name])),
  ];
  const remedy = distribution
    ? `run '${distribution.install} ${packages.join(" ")}'`
    : `install ${packages.join(", ")}`;
  return `${programs.join(", ")} ${programs.length === 1 ? "is" : "are"} missing: ${remedy}`;
}
