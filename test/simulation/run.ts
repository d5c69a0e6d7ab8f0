// Runs the simulation: `--days N` plays that many seeds from `--from` on, and `--seed N` prints one day.

import { parseArgs } from "node:util";
import { playDay } from "./day/day.ts";
import { Report } from "./report.ts";
import { formatTimeline } from "./timeline.ts";

const { values } = parseArgs({
  options: {
    days: { type: "string", default: "200" },
    from: { type: "string", default: "1" },
    seed: { type: "string" },
  },
});
if (!Object.values(values).every((value) => /^[1-9]\d*$/.test(value))) {
  console.error("--days, --from and --seed take a whole number from 1 on.");
  process.exit(2);
}

const first = Number(values.seed ?? values.from);
const days = values.seed === undefined ? Number(values.days) : 1;
const report = new Report();
const before = process.cpuUsage();
for (let day = 1; day <= days; day += 1) {
  const seed = first + day - 1;
  const bursts = await playDay(seed).catch((error: unknown) => {
    console.error(error);
    report.violations.push({ seed, kind: "the day breaks off", about: "" });
    return [];
  });
  report.add(seed, bursts);
  if (values.seed !== undefined) console.log(`${bursts.map(formatTimeline).join("\n\n")}\n`);
  if (day % 500 === 0) console.error(`${day} days, ${report.violations.length} violations`);
}
const { user, system } = process.cpuUsage(before);
console.log(`${report}\nDays: ${days}, at ${((user + system) / 1e6 / days).toFixed(2)} s of CPU each.`);
process.exitCode = report.violations.length === 0 && report.undoesEnough ? 0 : 1;
