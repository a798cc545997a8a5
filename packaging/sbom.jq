# Builds the CycloneDX SBOM of one package, for packaging/build. Maven's SBOM of a module lists its dependencies, but a
# package omits some of them and repackages others. This keeps those that are present, with the hashes of their files.
#
# $name, $version, $hash  the package
# $files                  its jars and native libraries, as sha256sum prints them
# $natives                lines of "native library, space, the jar that it was unpacked from"
# $maven                  the SBOM of cyclonedx-maven-plugin, if the package has jars
# $others                 further components

def rows: split("\n") | map(select(. != "") | [splits(" +")]);
def sha256: [{alg: "SHA-256", content: .}];

def jar_name:
    if .name == "likewise-cli" then "likewise.jar"
    else [.name, .version, (.purl | capture("classifier=(?<value>[^&]*)").value)] | join("-") + ".jar"
    end;

($natives | rows | map({key: .[0], value: .[1]}) | from_entries) as $origins
| ([$maven[] | .metadata.component, .components[] | {key: jar_name, value: .}] | from_entries) as $catalog
| [$files | rows[] | {hash: .[0], location: .[1]}
    | .jar = ($origins[.location] // (.location | sub(".*/"; "") | sub("-(sources|javadoc)\\.jar$"; ".jar")))]
| group_by(.jar)
| map(. as $found
    | (map(select(.jar as $jar | .location | endswith($jar))) + .)[0] as $main
    | ($catalog[$main.jar] // error("\($main.location) is not a dependency in the SBOM of Maven"))
    | if any(.hashes[]?; .alg == "SHA-256" and .content != $main.hash)
      then .pedigree = {notes: "Repackaged. No class or native library was changed, but unused files may be omitted."}
      else .
      end
    | .hashes = ($main.hash | sha256)
    | .evidence = {occurrences: $found | map({location})}
    # These name the repositories and build servers of each library. The purl identifies it.
    | del(.externalReferences, .scope))
| . + ($others | map(."bom-ref" //= .purl))
| map(."bom-ref") as $present
| [$maven[].dependencies[] | select(.ref | IN($present[])) | .dependsOn |= (. // [] | map(select(IN($present[]))))] as $graph
| {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: {
        component: {
            "bom-ref": $name,
            type: (if $name | startswith("likewise-image-") then "container" else "application" end),
            name: $name,
            version: $version,
            hashes: ($hash | sha256),
            licenses: [{license: {id: "Apache-2.0"}}]
        }
    },
    components: .,
    dependencies: ([{ref: $name, dependsOn: ($present - [$graph[].dependsOn[]])}] + $graph)
}
