const DATABASE_IMAGE =
  /(^|\/)(postgres(ql)?|postgis|pgvector|timescaledb(-ha)?|mysql(-server)?|mariadb|percona(-server)?|mongo(db)?|redis|valkey|clickhouse(-server)?|elasticsearch|opensearch|cassandra|influxdb|couchdb)([:@][^/]*)?$/;

export function isDatabaseImage(image: string): boolean {
  return DATABASE_IMAGE.test(image);
}
