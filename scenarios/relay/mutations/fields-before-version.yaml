mutation: fields-before-version
system: relay
title: fields are checked before the version
edit:
  package: ./examples/systems/relay
  function: (*event).validate
  code:
    old: |
      var version string
      if json.Unmarshal(e.fields[versionField], &version) != nil || version != contract.CoreVersion {
          return faultOf(CoreVersionMismatch, "%s %.40s is not %s",
              versionField, e.fields[versionField], contract.CoreVersion)
      }
      for _, prefix := range contract.FieldPrefixes {
          if !e.hasPrefix(prefix) {
              return faultOf(RequiredFieldMissing, "no field %s…", prefix)
          }
      }
    new: |
      for _, prefix := range contract.FieldPrefixes {
          if !e.hasPrefix(prefix) {
              return faultOf(RequiredFieldMissing, "no field %s…", prefix)
          }
      }
      var version string
      if json.Unmarshal(e.fields[versionField], &version) != nil || version != contract.CoreVersion {
          return faultOf(CoreVersionMismatch, "%s %.40s is not %s",
              versionField, e.fields[versionField], contract.CoreVersion)
      }
fails:
  - {scenario: BAD-events, check: refused}
