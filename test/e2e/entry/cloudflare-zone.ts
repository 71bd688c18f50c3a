export type Reply = readonly [status: number, body: object];
export type Api = (method: string, url: URL, body: Record<string, unknown>) => Reply;
export type DnsRecord = Readonly<Record<string, unknown>>;

/** Smaller than the script asks for, so that it must follow the pages. */
const PAGE_SIZE = 100;
/** The limit of the free plan. */
const MAX_CHANGES = 200;

const refusal = (message: string): Reply => [400, { errors: [{ message }] }];

/** A mock of Cloudflare's API with the zone shop.test, whose ID is z. */
export class CloudflareZone {
  records: readonly DnsRecord[];
  /** The method of each request for records. */
  readonly calls: string[] = [];
  /** The changes of each accepted batch. */
  readonly batches: (readonly string[])[] = [];
  isRefused: (change: DnsRecord) => boolean = () => false;

  constructor(records: readonly DnsRecord[]) {
    this.records = records;
  }

  /** Returns the address records of a name, or else those of the nearest wildcard. */
  serving(name: string): readonly DnsRecord[] {
    const labels = name.split(".");
    const owners = [name, ...labels.map((_, at) => ["*", ...labels.slice(at + 1)].join("."))];
    const owner = owners.find((each) => this.records.some((record) => record["name"] === each));
    return this.records.filter((each) => each["name"] === owner && each["type"] === "A");
  }

  readonly api: Api = (method, { pathname, searchParams }, body) => {
    if (pathname === "/zones")
      return [200, { result: searchParams.get("name") === "shop.test" ? [{ id: "z" }] : [] }];
    this.calls.push(method);
    if (method === "POST" && pathname === "/zones/z/dns_records/batch") return this.#batch(body);
    if (method !== "GET" || pathname !== "/zones/z/dns_records") return [404, {}];
    const first = (Number(searchParams.get("page")) - 1) * PAGE_SIZE;
    const result = this.records.slice(first, first + PAGE_SIZE);
    const pages = Math.ceil(this.records.length / PAGE_SIZE);
    return [200, { result, result_info: { total_pages: pages } }];
  };

  /** Applies all changes or none, in the API's order. */
  #batch(body: object): Reply {
    const { deletes = [], patches = [], posts = [] } = body as Record<string, DnsRecord[]>;
    const changes = [...deletes, ...patches, ...posts];
    if (changes.length > MAX_CHANGES) return refusal("Too many changes");
    if (changes.some(this.isRefused)) return refusal("Record quota exceeded");
    if ([...deletes, ...patches].some(({ id }) => !this.records.some((each) => each["id"] === id)))
      return refusal("Record does not exist");
    const created = posts.map((each, index) => ({
      ...each,
      id: `n${this.batches.length}-${index}`,
      // A name outside the zone counts as relative to it.
      name: String(each["name"]).replace(/(?<!shop\.test)$/, ".shop.test"),
    }));
    const kept = this.records
      .filter((each) => !deletes.some(({ id }) => id === each["id"]))
      .map((each) => ({ ...each, ...patches.find(({ id }) => id === each["id"]) }));
    this.records = [...kept, ...created];
    this.batches.push(
      Object.entries({ delete: deletes, patch: patches, post: posts }).flatMap(([kind, list]) =>
        list.map((each) => [kind, ...Object.values(each)].join(" ")),
      ),
    );
    return [200, { result: {} }];
  }
}
