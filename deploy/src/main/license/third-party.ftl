The libraries in this directory, with the licences that their projects declare. The text of the
Apache License 2.0 is in the file LICENSE. The build generates this file.
The libraries inside the console are in THIRD-PARTY-console.txt.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.artifactId}-${library.version} (${library.groupId})
<#if library.url??>
  Project: ${library.url}
</#if>
<#list library.licenses as license>
  Licence: ${license.name!"see"}<#if license.url??>, ${license.url}</#if>
</#list>
</#list>
