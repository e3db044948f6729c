# Prints a member's snapshot. Run it as the owner.
: "${dataDir?}" "${snapshotName?}"
exec cat -- "$dataDir/version-2/$snapshotName"
