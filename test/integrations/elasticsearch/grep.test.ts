// Holds the log search on the fake Elasticsearch to what grep finds.
import { grepContract } from "../../contracts/log-grep.ts";
import { runs } from "../../support/property-runs.ts";
import { openFakeIndexes } from "./open-fake.ts";

grepContract("Elasticsearch", {
  open: openFakeIndexes(),
  openWithoutPatterns: openFakeIndexes({ allowsExpensive: false }),
  runs: runs(15),
});
