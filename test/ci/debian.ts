// The Debian packages that tiers need, and the commands that install those that are missing.
import { globSync } from "node:fs";
import { delimiter, join } from "node:path";

/** A program on the PATH or a path that shows that the package, or another build of its program, is there. */
const markers = {
  asciinema: "asciinema",
  awscli: "/usr/bin/aws",
  chromium: "chromium",
  curl: "curl",
  "docker-registry": "docker-registry",
  faketime: "/usr/lib/*/faketime/libfaketimeMT.so.1",
  "fonts-lato": "/usr/share/fonts/truetype/lato/Lato-Regular.ttf",
  iproute2: "/{usr/,}sbin/ip",
  jq: "jq",
  maven: "mvn",
  "nats-server": "/usr/sbin/nats-server",
  openssl: "openssl",
  pgbouncer: "/usr/sbin/pgbouncer",
  postgresql: "/usr/lib/postgresql/*/bin/initdb",
  procps: "ps",
  prometheus: "prometheus",
  "prometheus-alertmanager": "prometheus-alertmanager",
  "rabbitmq-server": "/usr/lib/rabbitmq/bin/rabbitmq-server",
  "redis-server": "redis-server",
  rsyslog: "/usr/sbin/rsyslogd",
  tini: "tini",
  "tinyproxy-bin": "tinyproxy",
  tmux: "tmux",
  unzip: "unzip",
  zstd: "zstd",
} as const;

export type DebianPackage = keyof typeof markers;

export function isInstalled(name: DebianPackage): boolean {
  const marker = markers[name];
  const folders = marker.startsWith("/") ? ["/"] : (process.env.PATH ?? "").split(delimiter);
  return globSync(folders.map((folder) => join(folder, marker))).length > 0;
}

/** Tests start the programs themselves, so RUNLEVEL keeps Debian from starting them as services. */
export function installCommand(packages: readonly DebianPackage[]): readonly string[] {
  const install = `RUNLEVEL=1 DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends`;
  const command = ["sh", "-c", `apt-get update -q && ${install} ${packages.join(" ")}`];
  return process.getuid?.() === 0 ? command : ["sudo", "--non-interactive", ...command];
}
