// The first half of `npm start`: builds dist/ if it is missing, or older than a source.
import { join } from "node:path";
import { isUpToDate, lastBuilt } from "./up-to-date.ts";

const repository = join(import.meta.dirname, "..");

if (!isUpToDate(repository, join("dist", lastBuilt))) {
  process.stdout.write("Building dist/ from the sources. This takes about a minute.\n");
  await (await import("./build.ts")).build(join(repository, "dist"));
}
