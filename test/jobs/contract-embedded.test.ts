// Runs the job contract without a queue.
import { rerunsContract } from "../contracts/job-reruns.ts";
import { jobsContract } from "../contracts/jobs.ts";
import { embeddedHarness } from "./harness.ts";

jobsContract("embedded", embeddedHarness);
rerunsContract("embedded", embeddedHarness);
