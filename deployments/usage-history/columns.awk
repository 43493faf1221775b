# Prints the columns of a CSV file for CREATE TABLE. They are named after the keys of the rules, which can be any text,
# so a name that is not safe as a quoted SQL identifier is replaced by its position.

{ header = header $0 }

# The header ends with the first line that leaves no quote open.
gsub(/"/, "\"", header) % 2 == 0 {
    gsub(/"[^"]*"/, "\"", header)  # drop quoted text, which can have commas
    count = split(header, names, ",")
    for (i = 1; i <= count; i++) {
        name = names[i]
        if (name ~ /"|^([cx]m(in|ax)|ctid|tableoid)$/ || length(name) > 63)
            name = "unused," i
        printf "%s\"%s\" text", (i > 1 ? ", " : ""), name
    }
    exit
}
