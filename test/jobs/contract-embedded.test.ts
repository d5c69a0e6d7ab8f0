// Runs the job contract without a queue.
import { jobsContract } from "../contracts/jobs.ts";
import { embeddedHarness } from "./harness.ts";

jobsContract("embedded", embeddedHarness);
