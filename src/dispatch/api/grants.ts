// What features may use to confirm that a person holds a grant for recorded shells.

export {
  findRecordedGrant,
  isOtherCluster,
  type RecordedGrant,
  readRecordedGrant,
} from "../admission/recorded-grants.ts";
