import type { ImageName } from "./debian-images.ts";

export interface ProjectCase {
  /** Folder in test/fixtures/projects. */
  readonly name: string;
  /** Images that services name, which every host needs. */
  readonly images: readonly ImageName[];
  /** Images that Dockerfiles start from. Only the building host gets them. */
  readonly bases: readonly ImageName[];
  readonly port: number;
  /** Paths to request in this order, each until its response matches. */
  readonly checks: readonly (readonly [path: string, body: RegExp])[];
}

export const SHOP: ProjectCase = {
  name: "shop",
  images: ["nginx", "postgres"],
  bases: ["python"],
  port: 8001,
  checks: [
    ["/", /^Welcome$/],
    ["/order", /^order \d+$/],
    ["/orders", /^[1-9]\d* orders$/],
  ],
};

export const PROJECTS: readonly ProjectCase[] = [
  SHOP,
  {
    name: "lemp",
    images: ["nginx", "mariadb"],
    bases: ["php"],
    port: 8002,
    checks: [
      ["/", /^First post within 64M$/],
      ["/style.css", /margin/],
    ],
  },
  {
    name: "queue",
    images: ["redis"],
    bases: ["python"],
    port: 8003,
    checks: [
      ["/workers", /^2 workers$/],
      ["/hello", /^HELLO$/],
    ],
  },
  {
    name: "site",
    images: ["nginx"],
    bases: [],
    port: 8004,
    checks: [
      ["/", /Home/],
      ["/about/", /About/],
      ["/health", /^healthy$/],
    ],
  },
  { name: "assets", images: ["nginx"], bases: [], port: 8005, checks: [["/", /Release 1\.10/]] },
  {
    name: "notes",
    images: ["postgres"],
    bases: [],
    port: 8006,
    checks: [["/", /^Notes\nBuy milk\n$/]],
  },
  {
    name: "gateway",
    images: ["nginx"],
    bases: [],
    port: 8007,
    checks: [
      ["/users", /two users/],
      ["/billing", /no invoices/],
    ],
  },
  {
    name: "monorepo",
    images: ["redis"],
    bases: [],
    port: 8008,
    checks: [["/cgi-bin/count", /^\d*[05]\n$/]],
  },
  {
    name: "monitor",
    images: [],
    bases: [],
    port: 8009,
    checks: [
      ["/memory", /^MemTotal/],
      ["/shm", / 16384 /],
      ["/fuse", /opened/],
      ["/pid", /host/],
    ],
  },
  {
    name: "backup",
    images: ["nginx", "redis"],
    bases: [],
    port: 8010,
    checks: [["/", /sessions\/appendonly[^]*uploads\/cat\.jpg/]],
  },
];
